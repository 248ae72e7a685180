using Xunit;

namespace Drcm.Integration.Tests;

/// <summary>For classes that change something of the whole process or machine, or in which this process must
/// answer a command within its timeout. No other test runs beside them.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class Alone
{
    public const string Name = "alone";
}
