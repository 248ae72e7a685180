namespace Drcm.Consensus.Storage;

/// <summary>The members with which this one has ever exchanged data through the engine. The file <c>met</c> has one
/// name per line and is flushed before the first byte is exchanged. An initial member that no other member has met has
/// cast no vote and acknowledged nothing, so it may still start with an empty store.</summary>
internal sealed class MetMembers
{
    public const string FileName = "met";
    private readonly Lock _sync = new();
    private readonly IStoreFiles _files;
    private readonly string _directory;
    private readonly HashSet<string> _names = new(StringComparer.Ordinal);

    public MetMembers(IStoreFiles files, string directory)
    {
        (_files, _directory) = (files, directory);
        var path = Path.Combine(directory, FileName);
        if (!files.Exists(path))
        {
            return;
        }

        using var file = files.Open(path);
        var bytes = new byte[file.Length];
        _names.UnionWith(
            Encoding.UTF8.GetString(bytes, 0, file.Read(bytes, 0)).Split('\n', StringSplitOptions.RemoveEmptyEntries)
        );
    }

    public bool IsEmpty
    {
        get
        {
            lock (_sync)
            {
                return _names.Count == 0;
            }
        }
    }

    public bool Contains(string name)
    {
        lock (_sync)
        {
            return _names.Contains(name);
        }
    }

    /// <exception cref="IOException">The name could not be stored.</exception>
    public void Note(string name)
    {
        lock (_sync)
        {
            if (_names.Contains(name))
            {
                return;
            }

            try
            {
                _files.Replace(
                    Path.Combine(_directory, FileName),
                    Encoding.UTF8.GetBytes(string.Concat(_names.Append(name).Select(n => n + '\n')))
                );
            }
            catch (Exception e) when (e is UnauthorizedAccessException or FlushFailedException)
            {
                throw new IOException(e.Message, e);
            }

            _names.Add(name);
        }
    }
}
