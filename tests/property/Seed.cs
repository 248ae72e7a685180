using FsCheck.Xunit;

// One seed for all properties, so that a commit is tested with the same cases everywhere. To search for other failures,
// change the seed for a while.
[assembly: Properties(Replay = "(20261220,15)")]
