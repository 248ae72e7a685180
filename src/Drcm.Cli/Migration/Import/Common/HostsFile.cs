namespace Drcm.Cli.Migration.Import.Common;

/// <summary>Names and addresses of an /etc/hosts. The first address of a name is used, and loopback addresses are
/// ignored.</summary>
internal static class HostsFile
{
    public static IReadOnlyDictionary<string, string> Read(string text)
    {
        var addresses = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var line in text.Split('\n'))
        {
            var words = line.Split('#')[0].Split((char[])[' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries);
            if (words.Length < 2 || !IPAddress.TryParse(words[0], out var address) || IPAddress.IsLoopback(address))
                continue;
            foreach (var name in words.Skip(1))
                addresses.TryAdd(name, words[0]);
        }
        return addresses;
    }
}
