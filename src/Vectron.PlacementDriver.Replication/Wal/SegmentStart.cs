namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>
/// The first record of each segment. It stores the state of the log before the segment, so that earlier segments can be
/// deleted.
/// </summary>
/// <param name="BaseIndex">The last index before the segment.</param>
/// <param name="BaseTerm">That entry's term.</param>
/// <param name="Vote">The newest term and this node's vote in it.</param>
internal readonly record struct SegmentStart(long BaseIndex, long BaseTerm, LogVote Vote);
