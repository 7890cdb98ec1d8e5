using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>
/// Asks the driver whether a collection exists, because other clients may create or delete collections during a run.
/// Passes the answer on to the inspector and the groups, which would otherwise report such changes as driver errors.
/// </summary>
internal sealed class CollectionVerifier(CheckedDriverClient calls, ContractInspector inspector, ShardGroups groups)
{
    /// <summary>
    /// Looks for shards that are unexpectedly present in a heartbeat response, or unexpectedly missing from it. Asks
    /// the driver whether their collections exist, and records the answers.
    /// </summary>
    /// <returns>
    /// False if the driver did not answer. The heartbeat response cannot be checked then, and is treated as lost.
    /// </returns>
    public async Task<bool> TryRefreshUnexpectedAsync(
        HeartbeatRequest heartbeat, HeartbeatResponse response, CancellationToken cancellationToken)
    {
        var refreshedNames = new HashSet<string>(StringComparer.Ordinal);
        while (true)
        {
            // The list is computed anew each time, because each answer of the driver changes what is expected.
            var unexpectedNames = inspector.GetCollectionsToVerify(heartbeat, response);
            var name = unexpectedNames.FirstOrDefault(candidate => !refreshedNames.Contains(candidate));
            if (name is null)
            {
                return true;
            }

            refreshedNames.Add(name);
            var answer = await FetchAndRecordAsync(name, cancellationToken, triggeringResponse: response);
            if (!answer.HasAnswered)
            {
                return false;
            }
        }
    }

    /// <summary>Asks the driver whether one collection exists, and records the result.</summary>
    /// <param name="name">The collection's name.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <param name="triggeringResponse">The heartbeat response that triggered the request, if any.</param>
    public async Task<CollectionAnswer> FetchAndRecordAsync(
        string name, CancellationToken cancellationToken, HeartbeatResponse? triggeringResponse = null)
    {
        while (true)
        {
            // Several callers may ask at once. Our answer is recorded only if no other is recorded during the call.
            var answerCount = inspector.GetAnswerCount(name);
            var (status, code, _) = await calls.CallWithStatusAsync(
                "GetCollectionStatus",
                new GetCollectionStatusRequest { Name = name },
                calls.Client.GetCollectionStatusAsync,
                cancellationToken,
                allowedStatus: StatusCode.NotFound);
            var hasDriverAnswered = status is not null || code == StatusCode.NotFound;
            if (!hasDriverAnswered)
            {
                return new CollectionAnswer(HasAnswered: false, Status: null);
            }

            var isRecorded = status is null
                ? TryRecordDeleted(name, answerCount, triggeringResponse)
                : TryRecordExists(name, answerCount, status);
            if (isRecorded)
            {
                return new CollectionAnswer(HasAnswered: true, status);
            }

            // Another caller was faster, so our answer may be outdated. Ask again.
        }
    }

    private bool TryRecordDeleted(string name, int answerCount, HeartbeatResponse? triggeringResponse) =>
        inspector.TryRecordDeleted(
            answerCount,
            name,
            triggeringResponse,
            deletedShardIds => groups.RecordShardsDeleted(name, deletedShardIds));

    // If the collection was deleted and created again, the callback gets the shards of the deleted collection.
    private bool TryRecordExists(string name, int answerCount, GetCollectionStatusResponse status) =>
        inspector.TryRecordExists(
            answerCount,
            status,
            formerShardIds => groups.RecordCollectionExists(name, formerShardIds));
}
