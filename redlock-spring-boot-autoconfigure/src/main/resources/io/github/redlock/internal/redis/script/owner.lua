-- Return the owner in a lock value of the form "[<owner>:]<32 hex digits>". The result is empty if the value names no
-- owner, and nil if the value has another form. The random part proves ownership and must never be returned.
local function ownerOf(text)
	if #text < 32 or #text > 133 or string.find(string.sub(text, -32), '[^0-9a-f]') then
		return nil
	end
	return #text == 32 and '' or string.match(string.sub(text, 1, -33), '^([!-~]+):$')
end
