namespace Drcm.Node.Service.Scraping;

/// <summary>Source of the figures that the instruments read: the daemon or a test.</summary>
internal interface IFigures
{
    /// <summary>Null: the loop has never answered.</summary>
    NodeFigures? Newest { get; }

    /// <summary>Receives each answer before an instrument reads it.</summary>
    Action<NodeFigures>? Refreshed { get; set; }
}
