-- Runs the wrapped script in the last ARGV, without adding it to the server's script cache.
local text = table.remove(ARGV)
local run, problem = loadstring(text, '@user_script')
if run then return run() end
-- The error may quote the wrapper, so the client's text is compiled alone.
local body = text:gsub('local __G.-%b() ', '', 1):gsub(' \nend local native, argument = __G.*', ''):gsub(' __line=%d+ ', '')
problem = select(2, loadstring(body, '@user_script')) or problem
return {err = 'ERR Error compiling script (new function): ' .. problem}
