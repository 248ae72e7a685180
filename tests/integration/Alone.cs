using Xunit;

namespace Drcm.Integration.Tests;

/// <summary>For classes that change something of the whole process or machine. No other test runs beside
/// them.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class Alone
{
    public const string Name = "alone";
}
