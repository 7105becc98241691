-- Runs the wrapped script in the last ARGV, without adding it to the server's script cache.
local text = table.remove(ARGV)
local run, problem = loadstring(text, '@user_script')
if run then return run() end
-- The error may quote the wrapper, so the client's text is compiled alone. Redis 6.2 makes it the body of a function.
local body = text:gsub('local __G.-%(%.%.%.%) ', '', 1):gsub(' \nend local __sha.*', ''):gsub(' __line=%d+ ', '')
local isOld = not rawget(redis, 'REDIS_VERSION')
problem = select(2, loadstring(isOld and 'function f() ' .. body .. '\nend' or body, '@user_script')) or problem
return {err = 'ERR Error compiling script (new function): ' .. problem .. (isOld and ' ' or '')}
