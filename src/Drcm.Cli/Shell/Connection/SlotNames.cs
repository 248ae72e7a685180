namespace Drcm.Cli.Shell.Connection;

/// <summary>Names in commands that only read, where one name may stand for several resources.</summary>
internal static class SlotNames
{
    /// <summary>True if the name is that of the slot, of its resource or of its group, with or without the
    /// kind.</summary>
    public static bool Means(string name, SlotLine slot) =>
        new[] { slot.Slot, slot.Resource, slot.Nickname, slot.Group, GroupDefinition.NicknameIn(slot.Group ?? "") }.Any(
            known => known == name
        );
}
