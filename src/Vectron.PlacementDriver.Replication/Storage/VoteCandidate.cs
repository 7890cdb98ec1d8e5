using DotNext.Net.Cluster;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>A member that asks for this node's vote.</summary>
/// <param name="Id">The candidate's member id.</param>
/// <param name="Term">The term of the election.</param>
/// <param name="LastIndex">The index of the last entry in the candidate's log.</param>
/// <param name="LastTerm">That entry's term.</param>
internal sealed record VoteCandidate(ClusterMemberId Id, long Term, long LastIndex, long LastTerm);
