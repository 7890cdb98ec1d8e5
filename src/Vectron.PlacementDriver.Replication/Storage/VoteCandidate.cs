using DotNext.Net.Cluster;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>A member that asks for this node's vote.</summary>
/// <param name="Id">The member.</param>
/// <param name="Term">The term of its election.</param>
/// <param name="LastIndex">The last entry in its log.</param>
/// <param name="LastTerm">That entry's term.</param>
internal sealed record VoteCandidate(ClusterMemberId Id, long Term, long LastIndex, long LastTerm);
