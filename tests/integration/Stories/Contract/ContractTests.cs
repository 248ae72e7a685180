using Drcm.StateMachine;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Contract;

/// <summary>A new kind or operation has to enter the contract. This needs no root.</summary>
public sealed class ContractTests
{
    [Fact]
    public void Subjects_EachKindOfResource_HasOne() =>
        Assert.Empty(Enum.GetValues<ResourceKind>().Except(Subject.All.Select(s => s.Kind)));

    [Fact]
    public void Table_EachOperationOnEachSubject_HasAnEntry() =>
        Assert.Empty(
            from operation in Enum.GetValues<Operation>()
            from subject in Subject.All
            where ContractTable.Of(operation, subject) is null
            select $"{operation} of {subject.Name}"
        );

    [Fact]
    public void Stories_EachOperation_IsInOne() =>
        Assert.Empty(Enum.GetValues<Operation>().Except(ContractStories.Covered));
}
