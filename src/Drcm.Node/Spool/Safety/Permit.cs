namespace Drcm.Node.Spool.Safety;

/// <summary>The right to replace or delete a site's data. Code that does so takes one as an argument, and only
/// <see cref="DataSafety"/> issues them.</summary>
internal abstract class Permit
{
    /// <summary>The data that may go.</summary>
    public abstract string Path { get; }

    /// <exception cref="InvalidOperationException">It is for other data.</exception>
    public void Require(string path)
    {
        if (path != Path)
            throw new InvalidOperationException($"the permit is for {Path}, not for {path}");
    }
}
