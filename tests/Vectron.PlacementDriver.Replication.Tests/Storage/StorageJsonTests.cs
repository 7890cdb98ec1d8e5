using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests.Storage;

/// <summary>Pins the names in the small files of a data directory, which come from C# identifiers.</summary>
public sealed class StorageJsonTests
{
    private const string Members = ".members .members.node_id .members.incarnation .members.address";

    [Theory]
    [InlineData(typeof(DirectoryIdentity), ".cluster_number .node_id .incarnation")]
    [InlineData(typeof(DirectoryMarker), ".has_members .has_segments")]
    [InlineData(typeof(ClusterUid), ".value")]
    [InlineData(typeof(StateMismatch), ".index .found .expected")]
    [InlineData(typeof(HistoryConflict), ".commit_index .commit_term .leader_node_id .leader_index .leader_term")]
    [InlineData(typeof(MemberListStore.FileContent), ".version " + Members)]
    [InlineData(typeof(MemberConfiguration.EntryContent), Members)]
    public void StoredNames_AreUnchanged(Type type, string names) =>
        StoredName.List("", StorageJson.Default.GetTypeInfo(type)!).Select(name => name.Path)
            .Should().Equal(names.Split(' '));
}
