using System.Diagnostics;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Storage;

/// <summary>
/// A data directory opens only for its own node, in one process at a time, and only if it is complete.
/// </summary>
public sealed class DataDirectoryTests : IDisposable
{
    private readonly TestFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public void Open_WhileTheDirectoryIsLocked_ThrowsNamingTheDirectoryAndProcess()
    {
        using var first = DataDirectory.Open(folder.Path, 7, 1);

        var act = () => DataDirectory.Open(folder.Path, 7, 1);

        act.Should().Throw<DataDirectoryException>().Which.Message.Should().ContainAll(first.Path, $"process {Environment.ProcessId}");
    }

    [SkippableFact]
    public void Open_WhenTheLockFileCannotBeWritten_DoesNotReportTheDirectoryAsInUse()
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "needs a dangling symbolic link");
        _ = OpenAndClose(7, 1);
        var path = Path.Combine(folder.Path, "node-1", "lock");
        File.Delete(path);
        _ = File.CreateSymbolicLink(path, Path.Combine(folder.Path, "gone", "lock"));

        var act = () => DataDirectory.Open(folder.Path, 7, 1);

        act.Should().Throw<DataDirectoryException>().Which.Message.Should().Contain("cannot be written").And.NotContain("in use");
    }

    [Fact]
    public void Open_WithAFileInPlaceOfAFolder_ThrowsNamingTheFile()
    {
        var path = Path.Combine(folder.Path, "node-1", "snapshots");
        _ = Directory.CreateDirectory(Path.Combine(folder.Path, "node-1"));
        File.WriteAllText(path, "not a folder");

        var act = () => DataDirectory.Open(folder.Path, 7, 1);

        act.Should().Throw<DataDirectoryException>().Which.Message.Should().Contain(path);
    }

    [Fact]
    public void Open_ASecondTime_KeepsTheIncarnationId()
    {
        var incarnation = OpenAndClose(7, 1);

        OpenAndClose(7, 1).Should().Be(incarnation);
    }

    [Fact]
    public void Open_OfAnotherNodesDirectory_ThrowsNamingBothNodes()
    {
        _ = OpenAndClose(7, 1);
        Directory.Move(Path.Combine(folder.Path, "node-1"), Path.Combine(folder.Path, "node-2"));

        var act = () => DataDirectory.Open(folder.Path, 7, 2);

        act.Should().Throw<DataDirectoryException>().Which.Message.Should().ContainAll("node 1 of cluster 7", "node 2 of cluster 7");
    }

    [Fact]
    public void Open_OfAnotherClustersDirectory_ThrowsNamingBothClusters()
    {
        _ = OpenAndClose(7, 1);

        var act = () => DataDirectory.Open(folder.Path, 8, 1);

        act.Should().Throw<DataDirectoryException>().Which.Message.Should().ContainAll("of cluster 7", "of cluster 8");
    }

    [Fact]
    public void Open_NextToAnotherNodesUnusedDirectory_ReportsThatDirectory()
    {
        _ = OpenAndClose(7, 1);

        using var newDirectory = DataDirectory.Open(folder.Path, 7, 2);

        newDirectory.UnusedSiblingNames.Should().Be("node-1");
    }

    [Fact]
    public void Open_NextToARunningNodeOrWithExistingData_ReportsNoUnusedSiblings()
    {
        using var first = DataDirectory.Open(folder.Path, 7, 1);
        using (var second = DataDirectory.Open(folder.Path, 7, 2))
        {
            second.UnusedSiblingNames.Should().BeEmpty("node 1 is running, so the two nodes share -data-dir on purpose");
        }

        first.Dispose();
        using var reopened = DataDirectory.Open(folder.Path, 7, 2);
        reopened.UnusedSiblingNames.Should().BeEmpty("the node already has its own data");
    }

    [Fact]
    public void BindToCluster_WithADifferentUid_IsRefusedEvenAfterReopening()
    {
        using (var directory = DataDirectory.Open(folder.Path, 7, 1))
        {
            directory.BindToCluster("one");
        }

        using var reopened = DataDirectory.Open(folder.Path, 7, 1);
        var act = () => reopened.BindToCluster("two");

        act.Should().Throw<DataDirectoryException>().Which.Message.Should().ContainAll("one", "two");
    }

    [SkippableTheory]
    [InlineData("/proc/vectron")]
    [InlineData("/sys/vectron")]
    public void Open_OnAReadOnlyFileSystem_ThrowsNamingTheDirectory(string root)
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "needs /proc and /sys, where no directory can be created");

        var act = () => DataDirectory.Open(root, 7, 1);

        act.Should().Throw<DataDirectoryException>().Which.Message.Should().Contain(root);
    }

    [SkippableFact]
    public async Task LockFile_WhileTheDirectoryIsOpen_CannotBeLockedByAnotherProcess()
    {
        using var openDirectory = DataDirectory.Open(folder.Path, 7, 1);
        var startInfo = new ProcessStartInfo("flock", ["--nonblock", Path.Combine(openDirectory.Path, "lock"), "true"]);
        Skip.IfNot(File.Exists("/usr/bin/flock"), "needs the flock command, to lock from another process");

        using var otherProcess = Process.Start(startInfo)!;
        await otherProcess.WaitForExitAsync();

        otherProcess.ExitCode.Should().NotBe(0);
    }

    private Guid OpenAndClose(ulong clusterNumber, ulong nodeId)
    {
        using var directory = DataDirectory.Open(folder.Path, clusterNumber, nodeId);
        return directory.Identity.Incarnation;
    }
}
