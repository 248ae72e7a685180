using Drcm.StateMachine.Configuration.Model.Keys;

namespace Drcm.StateMachine.Configuration.Describing;

public static class StandIns
{
    /// <summary>A stand-in for a resource, with the default of every option. The script checks what the daemon itself
    /// would look for on the host.</summary>
    public static ResourceDefinition Of(this StandIn values, ResourceId id)
    {
        var layout = KindLayout.Of(id.Kind);
        var row = layout.OfRow(id, [id.Nickname, .. layout.StandIn(values)])!;
        var none = new KeyValues(KeyTable.Options, default, new DiagnosticBag());
        return OptionKeys.All.Read(none, row) with { Probe = layout.CanBeSeen ? ProbeKind.Script : ProbeKind.BuiltIn };
    }
}
