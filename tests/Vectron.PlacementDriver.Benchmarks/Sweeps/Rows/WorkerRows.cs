using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using static Vectron.PlacementDriver.Benchmarks.Sweeps.Rows.SweepRow;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps.Rows;

/// <summary>The rows that change workers and their replicas.</summary>
internal static class WorkerRows
{
    private static readonly Func<ISweepSite, Task> Heartbeats = site => site.SendHeartbeatsAsync();

    public static IEnumerable<SweepRow> List() =>
        [.. ListCopies(), .. ListLifecycle(), .. ListSoundDisks(), .. ListMoves().Select(row => row.Once())];

    private static SweepRow[] ListCopies()
    {
        var mark = Rpc(site => new MarkCopiesRequest { WorkerId = "1", ShardIds = { site.Facts.GetNumber("SHARD") } });
        var confirm = Rpc(site => new ConfirmCopiesRequest
        {
            WorkerId = "1",
            Revision = (long)site.Facts.GetNumber("REVISION"),
            Shards = { site.ShardsOfFirstWorker },
        });
        var findRevision = Rpc(new GetSettingsRequest()).Run;
        return
        [
            mark.After(Heartbeats).Then(findRevision, confirm.Run).Once(),
            confirm.After(Heartbeats, mark.Run, findRevision).Once(),
            Rpc(CreateRepair).After(Heartbeats, mark.Run).Then(findRevision, confirm.Run).Once(),
            Rpc(CreateScrub),
            Command("scrub small --searches 1", maySayNo: true).Once(),
            Command("repair small --searches 1 --dry-run", maySayNo: true).Once(),
        ];
    }

    private static SweepRow[] ListLifecycle()
    {
        var register = Rpc(site => site.CreateRegistration(workerId: 0));
        var greet = Rpc(site => new HeartbeatRequest { WorkerId = site.Facts["NEW_WORKER"] }).Run;
        var drain = Rpc(site => new DrainWorkerRequest { WorkerId = site.Facts["NEW_WORKER"] }).Run;
        var remove = Rpc(site => new RemoveWorkerRequest { WorkerId = site.Facts["NEW_WORKER"] });
        var endMaintenance = Rpc(new SetMaintenanceRequest { WorkerId = "2" }).Run;
        return
        [
            Rpc(CreateWrittenHeartbeat, "written").Then(Rpc(site => site.CreateHeartbeat()).Run),
            .. Pair(Rpc(new DrainWorkerRequest { WorkerId = "2" }), Rpc(new UndrainWorkerRequest { WorkerId = "2" })),
            .. Pair(Command("worker drain 2 --yes"), Command("worker undrain 2")),
            Rpc(_ => new SetMaintenanceRequest
            {
                WorkerId = "2",
                UntilUnixMs = DateTimeOffset.UtcNow.AddMinutes(10).ToUnixTimeMilliseconds(),
            }).Then(endMaintenance),
            Command("worker maintenance 2 10m").Then(endMaintenance),
            register.Then(drain, remove.Run),
            remove.After(register.Run, drain),
            Command("worker remove NEW_WORKER --yes").After(register.Run, drain),
            Command("worker confirm NEW_WORKER --yes").After(register.Run, greet).Then(drain, remove.Run),
            Rpc(site => new DeclareDiskLostRequest { WorkerId = site.Facts["NEW_WORKER"] }).After(register.Run),
            Command("worker disk-lost NEW_WORKER --yes").After(register.Run),
            Rpc(site => new DecommissionWorkersRequest { WorkerIds = { site.Facts["NEW_WORKER"] } })
                .After(register.Run),
            Command("worker decommission NEW_WORKER --yes").After(register.Run),
            Rpc(new ListPoolsRequest()),
            Command("pools"),
            .. Pair(
                Rpc(new SetWorkerPoolRequest { Pool = "large", Workers = { "2" }, Force = true }),
                Rpc(new SetWorkerPoolRequest { Pool = "default", Workers = { "2" } }, "default")),
            .. Pair(Command("pools add large 2 --force"), Command("pools remove 2")),
        ];
    }

    private static IEnumerable<SweepRow> ListSoundDisks()
    {
        var register = Rpc(site => site.CreateRegistration(workerId: 3)).Run;
        var registerWithData = Rpc(site =>
        {
            var request = site.CreateRegistration(workerId: 3);
            request.Capabilities.Add("has_data");
            return request;
        }).Run;
        SweepRow[] rows = [Rpc(new DeclareDiskSoundRequest { WorkerId = "3" }), Command("worker disk-sound 3 --yes")];
        return rows.Select(
            row => row.After(registerWithData, ReturnWithoutDataAsync).Then(register, Heartbeats).Once());

        async Task ReturnWithoutDataAsync(ISweepSite site)
        {
            try
            {
                await register(site);
            }
            catch (RpcException refusal) when (refusal.StatusCode == StatusCode.FailedPrecondition)
            {
                // This refusal puts the disk in question.
            }
        }
    }

    private static SweepRow[] ListMoves()
    {
        var move = Rpc(site => new MoveReplicaRequest
        {
            ShardId = site.Facts.GetNumber("SHARD"),
            SourceWorkerId = "1",
            TargetWorkerId = site.Facts["EMPTY_WORKER"],
        });
        var cancel = Rpc(site => new CancelMoveRequest { ShardId = site.Facts.GetNumber("SHARD") });
        var resume = Rpc(new ResumeSchedulingRequest { Kind = "rebalance" }).Run;
        var pause = Rpc(new PauseSchedulingRequest { Kind = "rebalance" }).Run;
        var findPlan = Rpc(new PlanMovesRequest()).Run;
        return
        [
            move.Then(cancel.Run, ChooseNextShard),
            cancel.After(move.Run).Then(ChooseNextShard),
            Command("moves start SHARD --from 1 --to EMPTY_WORKER --yes").Then(cancel.Run, ChooseNextShard),
            Command("moves cancel SHARD --yes").After(move.Run).Then(ChooseNextShard),
            Rpc(site => new ApplyPlanRequest { Hash = site.Facts["PLAN"] }).After(findPlan),
            Command("plan apply PLAN --yes").After(findPlan),
            Rpc(new RebalanceRequest()).After(resume).Then(pause),
            Command("rebalance").After(resume).Then(pause),
        ];
    }

    // A worker cannot return to a shard that it has left.
    private static Task ChooseNextShard(ISweepSite site)
    {
        var used = site.Facts.GetNumber("SHARD");
        site.Facts["SHARD"] = $"{site.ShardsOfFirstWorker.Select(shard => shard.ShardId).Where(id => id > used).Min()}";
        return Task.CompletedTask;
    }

    private static RepairCopiesRequest CreateRepair(ISweepSite site)
    {
        var shard = site.ShardsOfFirstWorker.Single(each => each.ShardId == site.Facts.GetNumber("SHARD"));
        return new() { Copies = { new CopyToRepair { ShardId = shard.ShardId, WorkerId = 1, Epoch = shard.Epoch } } };
    }

    private static RecordScrubRequest CreateScrub(ISweepSite site)
    {
        var shard = site.ShardsOfFirstWorker.First();
        return new()
        {
            Shards = { new ScrubbedShard { ShardId = shard.ShardId, Epoch = shard.Epoch, CheckedWorkerIds = { 1 } } },
        };
    }

    // The node writes a heartbeat to the log if a shard has stopped.
    private static HeartbeatRequest CreateWrittenHeartbeat(ISweepSite site)
    {
        var request = site.CreateHeartbeat();
        request.RunningShards.RemoveAt(request.RunningShards.Count - 1);
        return request;
    }
}
