namespace Drcm.Node.Service.Scraping;

/// <summary>Source of the figures that the instruments read: the daemon or a test.</summary>
internal interface IFigures
{
    /// <summary>Null: the loop has never answered.</summary>
    NodeFigures? Newest { get; }

    /// <summary>Null: this node does not know the present state of the cluster, and so does not report it.</summary>
    NodeFigures? Current => Newest is { IsCurrent: true } figures ? figures : null;

    /// <summary>Receives each answer before an instrument reads it.</summary>
    Action<NodeFigures>? Refreshed { get; set; }
}
