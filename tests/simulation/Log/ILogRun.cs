namespace Drcm.Simulation.Log;

/// <summary>One cluster from its start to its end.</summary>
internal interface ILogRun
{
    History History { get; }

    /// <summary>The machine was too busy to tell whether there is progress in time.</summary>
    bool IsInconclusive { get; }

    /// <summary>Members added or taken out.</summary>
    int MemberChanges { get; }

    Task RunAsync();
}
