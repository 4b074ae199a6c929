-- A set on servers that all accept writes, and replicate to each other.
box.cfg{listen = arg[2], replication = {unpack(arg, 3)}, wal_mode = 'fsync'}
if box.info.id == 1 then
  box.once('schema', function()
    box.schema.user.grant('guest', 'replication')
    box.schema.space.create('set'):create_index('primary')
  end)
end

require('socket').tcp_server('0.0.0.0', arg[1], function(client)
  local element = (client:read('\r\n\r\n') or ''):match('^POST /(%d+)')
  if element then box.space.set:replace{tonumber(element)} end
  local elements = box.space.set:pairs():map(function(row) return row[1] end):totable()
  client:write('HTTP/1.0 200 OK\r\n\r\n' .. require('json').encode(elements))
end)
