using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>
/// Asks the driver about collections that other clients create or delete during a run. Otherwise the checks and the
/// simulated groups would report those changes as driver errors.
/// </summary>
internal sealed class CollectionInquiry(DriverCalls calls, ContractInspector inspector, ShardGroups groups)
{
    /// <summary>
    /// Asks about every collection whose shards unexpectedly appear in a heartbeat response or are missing from it.
    /// </summary>
    /// <returns>
    /// False if the driver did not answer. The heartbeat response cannot be checked then, and is treated as lost.
    /// </returns>
    public async Task<bool> SettleAsync(HeartbeatRequest heartbeat, HeartbeatResponse answer, CancellationToken cancellationToken)
    {
        var asked = new HashSet<string>(StringComparer.Ordinal);
        while (inspector.CollectionsToVerify(heartbeat, answer).FirstOrDefault(asked.Add) is { } name)
        {
            if (await AskAsync(name, answer, cancellationToken) is { Exists: null })
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Asks about one collection.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="seen">The heartbeat response that prompted the question, if any.</param>
    /// <param name="cancellationToken">Cancels the inquiry.</param>
    /// <returns>Whether the collection exists (null if the driver did not answer), and its status if it does.</returns>
    public async Task<(bool? Exists, GetCollectionStatusResponse? Status)> AskAsync(
        string name, HeartbeatResponse? seen, CancellationToken cancellationToken)
    {
        while (true)
        {
            var version = inspector.VersionOf(name);
            var (status, code, _) = await calls.TryAsync(
                "GetCollectionStatus",
                new GetCollectionStatusRequest { Name = name },
                calls.Client.GetCollectionStatusAsync,
                cancellationToken,
                allowedStatus: StatusCode.NotFound);
            if (status is not null)
            {
                if (inspector.RecordExists(version, status, retired => groups.CollectionExists(name, retired)))
                {
                    return (true, status);
                }
            }
            else if (code != StatusCode.NotFound)
            {
                return (null, null);
            }
            else if (inspector.RecordDeleted(version, name, seen, retired => groups.RecordShardsDeleted(name, retired)))
            {
                return (false, null);
            }

            // Another caller got an answer at the same time, and our answer may be the older of the two. Ask again.
        }
    }
}
