using System.Globalization;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Tests.Replay;

/// <summary>
/// Maps the worker ids in a recording to the ids that the driver under test assigned to the same workers. Each
/// registration provides one pair of ids: one from the recorded response, and one from the response in this run.
/// </summary>
internal sealed class WorkerIdMap
{
    private readonly Dictionary<ulong, ulong> currentByRecorded = [];

    /// <summary>Records a worker's id in the recording and its id in this run.</summary>
    public void AddMapping(RegisterWorkerResponse? recorded, RegisterWorkerResponse? current)
    {
        if (TryParse(recorded?.WorkerId, out var recordedId) && TryParse(current?.WorkerId, out var currentId))
        {
            currentByRecorded[recordedId] = currentId;
        }
    }

    /// <summary>Returns a recorded request with its worker ids translated. The original is not modified.</summary>
    public IMessage Translate(IMessage recorded) => recorded switch
    {
        HeartbeatRequest heartbeat => TranslateHeartbeat(heartbeat),
        DrainWorkerRequest drain => new DrainWorkerRequest(drain) { WorkerId = Map(drain.WorkerId) },
        RemoveWorkerRequest remove => new RemoveWorkerRequest(remove) { WorkerId = Map(remove.WorkerId) },
        _ => recorded,
    };

    private static bool TryParse(string? text, out ulong id) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out id);

    private HeartbeatRequest TranslateHeartbeat(HeartbeatRequest recorded)
    {
        var heartbeat = recorded.Clone();
        heartbeat.WorkerId = Map(heartbeat.WorkerId);
        foreach (var leader in heartbeat.ShardLeaderInfo)
        {
            leader.LeaderId = Map(leader.LeaderId);
        }

        foreach (var membership in heartbeat.ShardMembership)
        {
            for (var i = 0; i < membership.NodeIds.Count; i++)
            {
                membership.NodeIds[i] = Map(membership.NodeIds[i]);
            }
        }

        foreach (var transfer in heartbeat.LeaderTransferAcks)
        {
            transfer.FromNodeId = Map(transfer.FromNodeId);
            transfer.ToNodeId = Map(transfer.ToNodeId);
        }

        return heartbeat;
    }

    private ulong Map(ulong recorded) => currentByRecorded.GetValueOrDefault(recorded, defaultValue: recorded);

    private string Map(string recorded) =>
        TryParse(recorded, out var id) ? Map(id).ToString(CultureInfo.InvariantCulture) : recorded;
}
