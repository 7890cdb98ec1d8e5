using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Vectron.PlacementDriver.Replication.Wal;

namespace Vectron.PlacementDriver.Replication.Tests.Wal;

public sealed class UnusedBaseTests
{
    // If a new DotNext version adds an interface member, it would silently use the base class's empty log.
    [Fact]
    public void LogInterface_InheritsOnlyMembersThatDoNotUseTheLog()
    {
        var inherited = typeof(IPersistentState).GetInterfaces().Append(typeof(IPersistentState))
            .Select(typeof(SegmentLog).GetInterfaceMap)
            .SelectMany(map => map.InterfaceMethods.Zip(map.TargetMethods))
            .Where(pair => pair.Second?.DeclaringType == typeof(WriteAheadLog))
            .Select(pair => pair.First.Name);

        inherited.Should().BeEquivalentTo("get_ConfigurationStorage", "set_ConfigurationStorage", "get_Version");
    }
}
