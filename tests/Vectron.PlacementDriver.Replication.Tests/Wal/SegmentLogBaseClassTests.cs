using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Vectron.PlacementDriver.Replication.Wal;

namespace Vectron.PlacementDriver.Replication.Tests.Wal;

public sealed class SegmentLogBaseClassTests
{
    // DotNext requires SegmentLog to derive from WriteAheadLog. That base class has a log of its own, which stays
    // empty. If a new DotNext version added an interface member, SegmentLog would inherit an implementation that
    // silently uses the empty log.
    [Fact]
    public void SegmentLog_InheritsOnlyInterfaceMembersThatDoNotAccessTheBaseLog()
    {
        var inheritedMemberNames = typeof(IPersistentState).GetInterfaces().Append(typeof(IPersistentState))
            .Select(typeof(SegmentLog).GetInterfaceMap)
            .SelectMany(map => map.InterfaceMethods.Zip(map.TargetMethods))
            .Where(pair => pair.Second?.DeclaringType == typeof(WriteAheadLog))
            .Select(pair => pair.First.Name);

        inheritedMemberNames.Should().BeEquivalentTo("get_ConfigurationStorage", "set_ConfigurationStorage", "get_Version");
    }
}
