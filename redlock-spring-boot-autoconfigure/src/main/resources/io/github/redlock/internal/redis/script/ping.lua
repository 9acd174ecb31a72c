-- This file is a complete script.
--
-- Check that the connection works. Unlike PING, a script can be sent in the same pipeline as the lock scripts.
return { 'PONG' }
