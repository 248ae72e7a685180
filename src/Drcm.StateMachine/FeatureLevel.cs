namespace Drcm.StateMachine;

/// <summary>Feature levels of releases. A cluster has a level as well (<c>ClusterState.Level</c>): it rises when every
/// configured node knows the next one, and older releases are refused from then on. Code whose results an older release
/// would not understand first checks <c>state.Level >= FeatureLevel.Second</c>.</summary>
public static class FeatureLevel
{
    /// <summary>Level of releases that report none: 2.0.0-dev of commit 370a1c6 and before.</summary>
    public const int First = 1;

    /// <summary>Level of 2.0.0 of commit 7c04e8ed. <c>FeatureTable</c> lists the features of each level.</summary>
    public const int Second = 2;

    /// <summary>Level of 2.0.0 of commit fc604ebd.</summary>
    public const int Third = 3;

    /// <summary>Level of 2.0.0 of commit a082b0a6.</summary>
    public const int Fourth = 4;

    /// <summary>Level of 2.0.0 of commit 1fe58019.</summary>
    public const int Fifth = 5;

    /// <summary>Level of this release.</summary>
    public const int Sixth = 6;

    /// <summary>The newest level that this release knows.</summary>
    public const int Newest = Sixth;
}
