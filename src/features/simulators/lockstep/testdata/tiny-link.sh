# The node and link of the example in specs/lockstep.md. The argument is the file for the transcript.
transcript=$1
. "${0%/*}/frames.sh"

say 'ready 1' 'sh'
while hear; do
  case $word in
    start)
      say 'log' 'starting'
      say "block $((monotonic + 5000000))" ;;
    wake)
      say 'idle -' ;;
    deliver)
      printf %s "$payload" >"$TOUCHSTONE_DATA_DIR/last message"
      say 'open 5 last%20message'
      say 'truncate 5 0'
      say 'write 5 0' "$payload"
      say 'sync 5 a'
      say 'block -' ;;
    synced)
      case $line in
        *failed*) say 'exit 1' 'EIO'; say 'ready 1' 'sh' ;;
        *) say 'send harness 1 1' '{"src":"n1","dest":"harness","body":{"type":"init_ok","in_reply_to":0}}'; say 'idle -' ;;
      esac ;;
    end)
      say 'ready 1' 'sh' ;;
  esac
done
