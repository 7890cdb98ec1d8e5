using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Tests.Settings;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

/// <summary>Tests a <c>-data-dir</c> that names a node's own folder instead of its parent.</summary>
public sealed class NodeFolderCheckTests : IDisposable
{
    private readonly string root = Directory.CreateTempSubdirectory("vectron-pd-folder-").FullName;

    public void Dispose() => Directory.Delete(root, recursive: true);

    [Theory]
    [InlineData(1, "")]
    [InlineData(2, "/")]
    public async Task Start_OnANodesFolder_NamesTheParentAndWritesNothing(ulong nodeId, string suffix)
    {
        var folder = await CreateNodeFolderAsync(root, nodeId);
        var entries = Directory.GetFileSystemEntries(folder);
        await using var errors = new StringWriter();

        var exitCode = await EntryPoint.RunAsync(["-data-dir", folder + suffix], TextWriter.Null, Stream.Null, errors);

        exitCode.Should().Be(ServerExitCode.DataDirectoryRefused);
        errors.ToString().Should().Contain($"start with -data-dir {root} and -node-id {nodeId}");
        Directory.GetFileSystemEntries(folder).Should().BeEquivalentTo(entries);
    }

    [Theory]
    [InlineData("lock")]
    [InlineData("identity.json")]
    [InlineData("marker.json")]
    public async Task Run_RenamedFolderWithAnEmptyInnerOne_SaysWhereTheFilesBelong(string lostFile)
    {
        var volume = Path.Combine(root, "volume");
        Directory.Move(await CreateNodeFolderAsync(root), volume);
        File.Delete(Path.Combine(volume, lostFile));
        var inner = Directory.CreateDirectory(Path.Combine(volume, "node-1")).FullName;

        FluentActions.Invoking(() => Check(volume))
            .Should().Throw<DataDirectoryException>().WithMessage($"*move the folder's contents into {inner},*");
    }

    [Fact]
    public async Task InnerFolderWithData_GivesWarningsOnly()
    {
        var outer = await CreateNodeFolderAsync(root);
        var inner = await CreateNodeFolderAsync(outer);
        await using var errors = new StringWriter();

        var exitCode = await EntryPoint.RunAsync(["inspect", outer], TextWriter.Null, Stream.Null, errors);

        exitCode.Should().Be(ServerExitCode.Ok);
        errors.ToString().Should().StartWith("warning:").And.Contain(inner);
        Check(outer).Should().ContainSingle().Which.Should().Contain($"this node uses {inner}");
    }

    [Fact]
    public async Task Run_OrdinaryDirectory_FindsNothing()
    {
        await CreateNodeFolderAsync(root);
        await File.WriteAllTextAsync(Path.Combine(root, "identity.json"), """{"owner": "another program"}""");

        Check(root).Should().BeEmpty();
        Check(Path.Combine(root, "node-2")).Should().BeEmpty("a new directory may have any name");
    }

    private static string[] Check(string dataDirectory) =>
        NodeFolderCheck.Run(TestSettingsReader.Read().Options with { DataDirectory = dataDirectory });

    private static async Task<string> CreateNodeFolderAsync(string dataDirectory, ulong nodeId = 1)
    {
        var options = new ReplicationOptions
        {
            NodeId = nodeId,
            ClusterNumber = 1,
            InitialMembers = [new InitialMember(nodeId, PeerAddress.Parse("localhost:7001"))],
            DataDirectory = dataDirectory,
        };
        await ReplicationHost.Open(options, NullLoggerFactory.Instance, TimeProvider.System).DisposeAsync();
        return Path.Combine(dataDirectory, $"node-{nodeId}");
    }
}
