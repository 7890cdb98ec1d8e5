using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Vectron.PlacementDriver.Replication.Wal;

namespace Vectron.PlacementDriver.Replication.Tests.Wal;

public sealed class UnusedBaseTests
{
    // A member that a new version of the library adds would silently read or write the empty log of the base class.
    [Fact]
    public void LogInterface_ReachesTheUnusedBaseClass_OnlyWhereNoLogIsInvolved()
    {
        var inherited = typeof(IPersistentState).GetInterfaces().Append(typeof(IPersistentState))
            .Select(typeof(SegmentLog).GetInterfaceMap)
            .SelectMany(map => map.InterfaceMethods.Zip(map.TargetMethods))
            .Where(pair => pair.Second?.DeclaringType == typeof(WriteAheadLog))
            .Select(pair => pair.First.Name);

        inherited.Should().BeEquivalentTo("get_ConfigurationStorage", "set_ConfigurationStorage", "get_Version");
    }
}
