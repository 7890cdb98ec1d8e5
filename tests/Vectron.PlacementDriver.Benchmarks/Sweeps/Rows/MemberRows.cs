using Vectron.PlacementDriver.Protocol.Admin.V1;
using static Vectron.PlacementDriver.Benchmarks.Sweeps.Rows.SweepRow;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps.Rows;

/// <summary>The rows that change the driver's members. They share the second member, because joining is slow.</summary>
internal static class MemberRows
{
    public static IEnumerable<SweepRow> List()
    {
        Func<ISweepSite, Task> start = site => site.StartNodeAsync();
        Func<ISweepSite, Task> join = site => site.EnsureSecondMemberAsync();
        Func<ISweepSite, Task> lead = site => site.ReturnLeadershipAsync();
        SweepRow[] rows =
        [
            Rpc(site => new AddMemberRequest
            {
                NodeId = site.Facts.GetNumber("NEW_NODE"),
                RaftAddress = site.Facts["NEW_ADDRESS"],
            }).After(start),
            Rpc(site => new ReadmitMemberRequest
            {
                NodeId = site.Facts.GetNumber("MEMBER"),
                Incarnation = site.Facts["INCARNATION"],
            }).After(join),
            Rpc(site => new TransferLeadershipRequest { NodeId = site.Facts.GetNumber("MEMBER") })
                .After(join).Then(lead),
            Rpc(site => new RemoveMemberRequest { NodeId = site.Facts.GetNumber("MEMBER") }).After(join),
            Command("members add NEW_NODE NEW_ADDRESS").After(start),
            Command("members readmit MEMBER INCARNATION").After(join),
            Command("leader transfer MEMBER").After(join).Then(lead),
            Command("members replace MEMBER NEW_NODE NEW_ADDRESS --yes").After(join, start),
            Command("members remove MEMBER --yes").After(join),
        ];
        return rows.Select(row => row.Once());
    }
}
