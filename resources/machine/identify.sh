# Prints the machine's identity and resolves its neighbours' names there, because this workstation may not know them.

echo "@hostname $(uname -n)"
echo "@boot $(cat /proc/sys/kernel/random/boot_id 2>/dev/null)"
echo "@login $(echo "$SSH_CONNECTION" | cut -d ' ' -f 3)"
PATH=$PATH:/usr/sbin:/sbin ip -o addr show scope global 2>/dev/null | sed 's/^/@interface /'
for name do
    {
        address=$(timeout 3 getent ahosts "$name" | head -n 1 | cut -d ' ' -f 1)
        echo "@resolved $name $address"
        [ -z "$address" ] || echo "@aliases $(timeout 1 getent hosts "$address" | head -n 1)"
    } &
done
wait
echo @end
