from kit import serve

serve(open('/dev/stdin'))
