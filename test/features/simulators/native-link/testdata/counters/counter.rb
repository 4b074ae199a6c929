require 'json'

SELF = ENV.fetch('TOUCHSTONE_NODE')
STATE = Mutex.new
OUTPUT = Mutex.new
SUMS = Hash.new(0)
$stdout.sync = true

def send_to(dest, body)
  OUTPUT.synchronize { puts JSON.generate(src: SELF, dest: dest, body: body) }
end

def gossip(peers)
  loop do
    sleep 0.5
    peers.each { |peer| send_to(peer, type: 'sum', value: STATE.synchronize { SUMS[SELF] }) }
  end
end

def handle(from, body)
  reply = { type: "#{body['type']}_ok", in_reply_to: body['msg_id'] }
  STATE.synchronize do
    case body['type']
    when 'init' then Thread.new { gossip(body['node_ids'] - [SELF]) }
    when 'add' then SUMS[SELF] += body['delta']
    when 'read' then reply[:value] = SUMS.values.sum
    else return SUMS[from] = [SUMS[from], body['value']].max
    end
  end
  send_to(from, reply)
end

$stdin.each_line { |line| Thread.new { handle(*JSON.parse(line).values_at('src', 'body')) } }
