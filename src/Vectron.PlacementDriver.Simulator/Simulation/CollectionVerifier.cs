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
    public async Task<bool> TryVerifyUnexpectedAsync(
        HeartbeatRequest heartbeat, HeartbeatResponse response, CancellationToken cancellationToken)
    {
        var verifiedNames = new HashSet<string>(StringComparer.Ordinal);
        while (true)
        {
            // The list is computed anew each time, because each answer of the driver changes what is expected.
            var unexpectedNames = inspector.GetCollectionsToVerify(heartbeat, response);
            var name = unexpectedNames.FirstOrDefault(candidate => !verifiedNames.Contains(candidate));
            if (name is null)
            {
                return true;
            }

            verifiedNames.Add(name);
            var (exists, _) = await VerifyAsync(name, response, cancellationToken);
            var hasDriverAnswered = exists is not null;
            if (!hasDriverAnswered)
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
            // Several callers may ask at once. The version grows whenever one of them records an answer, and our answer
            // is recorded only if the version is still the same.
            var version = inspector.GetCollectionVersion(name);
            var (status, code, _) = await calls.CallWithStatusAsync(
                "GetCollectionStatus",
                new GetCollectionStatusRequest { Name = name },
                calls.Client.GetCollectionStatusAsync,
                cancellationToken,
                allowedStatus: StatusCode.NotFound);
            var exists = status is not null;
            var hasDriverAnswered = exists || code == StatusCode.NotFound;
            if (!hasDriverAnswered)
            {
                return (Exists: null, Status: null);
            }

            var isRecorded = status is null
                ? TryRecordDeleted(name, version, triggeringResponse)
                : TryRecordExists(name, version, status);
            if (isRecorded)
            {
                return (exists, status);
            }

            // Another caller was faster, so our answer may be outdated. Ask again.
        }
    }

    private bool TryRecordDeleted(string name, int expectedVersion, HeartbeatResponse? triggeringResponse) =>
        inspector.TryRecordDeleted(
            expectedVersion,
            name,
            triggeringResponse,
            deletedShardIds => groups.RecordShardsDeleted(name, deletedShardIds));

    // If the collection was deleted and created again, the callback gets the shards of the deleted collection.
    private bool TryRecordExists(string name, int expectedVersion, GetCollectionStatusResponse status) =>
        inspector.TryRecordExists(
            expectedVersion,
            status,
            deletedShardIds => groups.RecordCollectionExists(name, deletedShardIds));
}
