-- Copyright 2026 the original author or authors.
-- SPDX-License-Identifier: Apache-2.0

-- Part of the LOCK and INSPECT scripts (see LockScript.java for all files). It uses no other file.
--
-- Extract the owner label from a lock value, which has the form "[<owner>:]<32 random hex digits>". Return an empty
-- string if the value has no owner label, or nil if the value does not have this form. The random digits prove
-- ownership of the lock, so a script must never return them to a client.
local function ownerOf(text)
	if #text < 32 or #text > 133 or string.find(string.sub(text, -32), '[^0-9a-f]') then
		return nil
	end
	return #text == 32 and '' or string.match(string.sub(text, 1, -33), '^([!-~]+):$')
end
