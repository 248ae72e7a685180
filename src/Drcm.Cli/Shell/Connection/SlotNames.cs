namespace Drcm.Cli.Shell.Connection;

/// <summary>Names in commands that only read, where one name may stand for several resources.</summary>
internal static class SlotNames
{
    /// <summary>True if the name is that of the slot, of its resource or of its group, with or without the
    /// kind.</summary>
    public static bool Means(string name, SlotLine slot) =>
        name == slot.Slot || name == slot.Resource || name == slot.Nickname || MeansGroupOf(name, slot);

    public static bool MeansGroupOf(string name, SlotLine slot) =>
        slot.Group is { } group && (name == group || name == GroupDefinition.NicknameIn(group));
}
