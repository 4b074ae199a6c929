from kit import serve

serve(out=open('/dev/stdout', 'w'))
