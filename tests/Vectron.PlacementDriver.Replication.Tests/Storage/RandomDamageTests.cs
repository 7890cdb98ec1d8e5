using System.Globalization;
using Vectron.PlacementDriver.Replication.Tests.LegacyLog;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Testing.Generators;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Replication.Tests.Storage;

/// <summary>
/// A random file is truncated, partly zeroed or has a bit flipped. The node must then either start with the
/// acknowledged state, or refuse to start with an error that names the file. VECTRON_DAMAGES sets the number of runs,
/// and VECTRON_SEED sets the first seed.
/// </summary>
public sealed class RandomDamageTests(ITestOutputHelper output)
{
    private const int DefaultRunCount = 60;

    private static readonly RaftTimings FastTimings = TestCluster.Timings with
    {
        ElectionTimeoutMin = TimeSpan.FromMilliseconds(100),
        ElectionTimeoutMax = TimeSpan.FromMilliseconds(200),
        HeartbeatInterval = TimeSpan.FromMilliseconds(10),
    };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public async Task Start_AfterRandomDamage_RestoresTheStateOrNamesTheDamagedFile(bool hasLegacyLog)
    {
        var (runCount, seed) = (ReadIntVariable("VECTRON_DAMAGES", DefaultRunCount), Seeds.First);
        await using var cluster = new TestCluster(
            1, options => options with { SnapshotInterval = 40, Timings = FastTimings });
        var node = cluster.Nodes[0];
        var acknowledgedStateHash = hasLegacyLog ? await WriteLegacyLogAsync(node) : await WriteLogAsync(cluster);
        using var intactCopy = new TestFolder();
        CopyDirectory(node.Folder, intactCopy.Path);

        var (refused, started) = (0, 0);
        for (var i = 0; i < runCount; i++)
        {
            Directory.Delete(node.Folder, recursive: true);
            CopyDirectory(intactCopy.Path, node.Folder);
            var damage = DamageRandomFile(node.Folder, new Random(seed + i));
            try
            {
                await node.StartAsync();
                await TestWait.UntilAsync(() => node.Raft.IsLeader && node.Raft.AppliedIndex == node.Raft.LastIndex);
                node.State.Hash.Should().Be(acknowledgedStateHash, $"seed {seed + i}: {damage}");
                started++;
            }
            catch (DataDirectoryException error)
            {
                error.Message.Should().Contain(GetExpectedPathInError(damage), $"seed {seed + i}: {damage}")
                    .And.MatchRegex("readmit the node|run the newer program", $"the error must say how to recover (seed {seed + i}: {damage})");
                refused++;
            }
            finally
            {
                await node.DisposeAsync();
            }
        }

        output.WriteLine($"{runCount} runs from seed {seed}: {refused} refused to start, {started} started with the acknowledged state");
        (refused > 0 && started > 0).Should().BeTrue("the test is meaningful only if the node starts in some runs and refuses to start in others");
    }

    // Returns the hash of the acknowledged state.
    private static async Task<string> WriteLogAsync(TestCluster cluster)
    {
        var node = cluster.Nodes[0];
        await node.StartAsync();
        await cluster.WaitForLeaderAsync();
        await cluster.PutKeysAsync(100);
        await TestWait.UntilAsync(() => node.Raft.SnapshotIndex > 0);
        await cluster.PutKeysAsync(20, "tail");
        await node.StopAsync();
        return node.State.Hash;
    }

    private static async Task<string> WriteLegacyLogAsync(TestNode node)
    {
        var entries = LegacyDirectory.CreateEntries(120);
        await LegacyDirectory.WriteAsync(node.Options.DataDirectory, entries, snapshotIndex: 80);
        var state = new KeyValueState();
        foreach (var entry in entries)
        {
            state.Apply(new(0, entry.Term, new(entry.Content), null));
        }

        return state.Hash;
    }

    // The legacy log stores its entries in page files, in the folders "metadata" and "data". A wrong hash reveals that
    // an entry is damaged, but not which file is. So the error names the log's folder.
    private static string GetExpectedPathInError(FileDamage damage) =>
        Path.GetFileName(Path.GetDirectoryName(damage.Path)) is "metadata" or "data"
            ? Path.GetDirectoryName(Path.GetDirectoryName(damage.Path))!
            : Path.GetFileName(damage.Path) == CheckpointFileName ? Path.GetDirectoryName(damage.Path)! : damage.Path;

    private const string CheckpointFileName = Replication.LegacyLog.LogFiles.CheckpointFileName;

    private static FileDamage DamageRandomFile(string folder, Random random)
    {
        var files = Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
            .Where(path => new FileInfo(path).Length > 0).Order(StringComparer.Ordinal).ToArray();
        var path = files[random.Next(files.Length)];
        var bytes = File.ReadAllBytes(path);

        // Log page files are mostly zeros, so half of the runs damage only the part that contains data.
        var rangeEnd = random.Next(2) == 0 ? bytes.Length : Math.Max(1, bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1);
        var position = random.Next(rangeEnd);
        switch (random.Next(4))
        {
            case 0:
                File.WriteAllBytes(path, bytes[..position]);
                return new FileDamage(path, $"truncated to {position} of {bytes.Length} bytes");
            case 1:
                var length = Math.Min(random.Next(1, 512), bytes.Length - position);
                bytes.AsSpan(position, length).Clear();
                File.WriteAllBytes(path, bytes);
                return new FileDamage(path, $"{length} bytes zeroed at offset {position}");
            default:
                var bit = random.Next(8);
                bytes[position] ^= (byte)(1 << bit);
                File.WriteAllBytes(path, bytes);
                return new FileDamage(path, $"bit {bit} of byte {position} flipped");
        }
    }

    private static int ReadIntVariable(string variable, int defaultValue) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), CultureInfo.InvariantCulture, out var number) ? number : defaultValue;

    private static void CopyDirectory(string from, string to)
    {
        foreach (var path in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            var target = Path.Combine(to, Path.GetRelativePath(from, path));
            _ = Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(path, target);
        }
    }

    private sealed record FileDamage(string Path, string Description)
    {
        public override string ToString() => $"{Path}: {Description}";
    }
}
