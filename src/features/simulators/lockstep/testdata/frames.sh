# Frame input and output for links written in sh. Payloads must be ASCII, without a trailing line feed.
# Every frame is also appended to the file $transcript.
exec 3<"$TOUCHSTONE_SIM_IN" 4>"$TOUCHSTONE_SIM_OUT"

note() {
  printf '%s %s\n' "$1" "$2"
  [ -z "$3" ] || printf '    %s\n' "$3"
} >>"${transcript:-/dev/null}"

# say LINE [PAYLOAD]
say() {
  note '<' "$1 ${#2}" "$2"
  printf '%s %s\n%s' "$1" "${#2}" "$2" >&4
}

# Reads a frame into $line, $word, $monotonic and $payload.
hear() {
  read -r line <&3 || exit 0
  set -- $line
  word=$1 monotonic=$2 payload=
  [ "${line##* }" = 0 ] || payload=$(dd bs=1 count="${line##* }" <&3 2>/dev/null)
  note '>' "$line" "$payload"
}
