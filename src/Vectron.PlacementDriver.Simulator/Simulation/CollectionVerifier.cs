using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>
/// Asks the driver whether a collection exists, because other clients may create or delete collections during a run.
/// Without this, the contract checks and the simulated groups would report such changes as driver errors.
/// </summary>
internal sealed class CollectionVerifier(CheckedDriverClient calls, ContractInspector inspector, ShardGroups groups)
{
    /// <summary>
    /// Looks for shards that are unexpectedly present in a heartbeat response, or unexpectedly missing from it. Asks
    /// the driver whether their collections exist.
    /// </summary>
    /// <returns>
    /// False if the driver did not answer. The heartbeat response cannot be checked then, and is treated as lost.
    /// </returns>
    public async Task<bool> VerifyUnexpectedCollectionsAsync(HeartbeatRequest heartbeat, HeartbeatResponse response, CancellationToken cancellationToken)
    {
        var verifiedNames = new HashSet<string>(StringComparer.Ordinal);
        while (true)
        {
            // The list is computed anew each time, because each answer of the driver changes what is expected.
            var unexpectedNames = inspector.GetCollectionsToVerify(heartbeat, response);
            var name = unexpectedNames.SkipWhile(verifiedNames.Contains).FirstOrDefault();
            if (name is null)
            {
                return true;
            }

            verifiedNames.Add(name);
            var (exists, _) = await VerifyAsync(name, response, cancellationToken);
            if (exists is null)
            {
                return false;
            }
        }
    }

    /// <summary>Asks the driver whether one collection exists, and records the result.</summary>
    /// <param name="name">The collection's name.</param>
    /// <param name="triggeringResponse">The heartbeat response that triggered the request, if any.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <returns>Whether the collection exists (null if the driver did not answer), and its status if it does.</returns>
    public async Task<(bool? Exists, GetCollectionStatusResponse? Status)> VerifyAsync(
        string name, HeartbeatResponse? triggeringResponse, CancellationToken cancellationToken)
    {
        while (true)
        {
            var version = inspector.GetCollectionVersion(name);
            var (status, code, _) = await calls.TryCallAsync(
                "GetCollectionStatus",
                new GetCollectionStatusRequest { Name = name },
                calls.Client.GetCollectionStatusAsync,
                cancellationToken,
                allowedStatus: StatusCode.NotFound);
            if (status is not null)
            {
                if (inspector.TryRecordExists(version, status, retiredShardIds => groups.RecordCollectionExists(name, retiredShardIds)))
                {
                    return (true, status);
                }
            }
            else if (code != StatusCode.NotFound)
            {
                return (null, null);
            }
            else if (inspector.TryRecordDeleted(version, name, triggeringResponse, retiredShardIds => groups.RecordShardsDeleted(name, retiredShardIds)))
            {
                return (false, null);
            }

            // Another caller recorded a response in the meantime, so this response may be outdated. Retry.
        }
    }
}
