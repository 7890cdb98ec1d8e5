using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Rerankers;

namespace Vectron.PlacementDriver.Planning.Rerankers;

/// <summary>
/// Finds rerankers that have gone silent. Runs on the leader, because silence counts only while the leader is able to
/// receive heartbeats.
/// </summary>
public static class RerankerLivenessCheck
{
    /// <summary>Finds the rerankers that <see cref="MarkRerankersSilent"/> would mark as unhealthy or remove.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="nowUnixMs">The leader's wall clock, Unix milliseconds.</param>
    /// <param name="listeningSinceUnixMs">
    /// The time, on the same clock, since which this leader has been able to receive and apply heartbeats.
    /// </param>
    /// <returns>The silent rerankers, in order of their ids.</returns>
    public static ImmutableArray<SilentReranker> FindSilent(
        PlacementSnapshot snapshot, long nowUnixMs, long listeningSinceUnixMs)
    {
        var settings = snapshot.Settings;
        if (nowUnixMs - listeningSinceUnixMs < settings.UnhealthyAfterMs)
        {
            return [];
        }

        return
        [
            .. snapshot.Rerankers.Values
                .Where(reranker => nowUnixMs - reranker.LastHeartbeatUnixMs >= GetMaxSilenceMs(reranker))
                .Select(reranker => new SilentReranker(reranker.Id, reranker.LastHeartbeatUnixMs)),
        ];

        // Silence first makes a reranker unhealthy. After a longer silence, the unhealthy reranker is removed.
        long GetMaxSilenceMs(Reranker reranker) =>
            reranker.Healthy ? settings.UnhealthyAfterMs : settings.EffectiveForgottenAfterMs;
    }
}
