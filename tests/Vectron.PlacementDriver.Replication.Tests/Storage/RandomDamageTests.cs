using System.Globalization;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Replication.Tests.Storage;

/// <summary>
/// After random bytes are flipped, truncated or zeroed, a node must either start with the acknowledged state or refuse
/// to start and name the file. VECTRON_DAMAGES sets the number of runs, and VECTRON_SEED the first seed.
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
    [InlineData(FeatureLevels.First)]
    [InlineData(FeatureLevels.SegmentLog)]
    public async Task Start_AfterRandomDamage_RestoresTheStateOrNamesTheDamagedFile(int featureLevel)
    {
        var (count, seed) = (ReadIntVariable("VECTRON_DAMAGES", DefaultRunCount), ReadIntVariable("VECTRON_SEED", 1));
        await using var cluster = await TestCluster.StartAsync(1, options => options with { SnapshotInterval = 40, Timings = FastTimings, MaxFeatureLevel = featureLevel });
        var node = cluster.Nodes[0];
        await cluster.PutAsync(100);
        await Until.True(() => node.Raft.SnapshotIndex > 0);
        await cluster.PutAsync(20, "tail");
        var acknowledged = node.State.Hash;
        await node.StopAsync();
        using var intact = new TestFolder();
        Copy(node.Folder, intact.Path);

        var (refused, started) = (0, 0);
        for (var i = 0; i < count; i++)
        {
            Directory.Delete(node.Folder, recursive: true);
            Copy(intact.Path, node.Folder);
            var damage = DamageRandomFile(node.Folder, new Random(seed + i));
            try
            {
                await node.StartAsync();
                await Until.True(() => node.Raft.IsLeader && node.Raft.AppliedIndex == node.Raft.LastIndex);
                node.State.Hash.Should().Be(acknowledged, $"seed {seed + i}: {damage}");
                started++;
            }
            catch (DataDirectoryException refusal)
            {
                refusal.Message.Should().Contain(ExpectedPathInError(damage), $"seed {seed + i}: {damage}")
                    .And.MatchRegex("readmit the node|run the newer program", $"the error must say how to recover (seed {seed + i}: {damage})");
                refused++;
            }
            finally
            {
                await node.DisposeAsync();
            }
        }

        output.WriteLine($"{count} runs from seed {seed}: {refused} refused to start, {started} started with the acknowledged state");
        (refused > 0 && started > 0).Should().BeTrue("the damage must cause both outcomes for the test to be meaningful");
    }

    // A damaged entry is detected by its hash, so the error names the log's folder instead of a page file.
    private static string ExpectedPathInError(Change damage) =>
        Path.GetFileName(Path.GetDirectoryName(damage.Path)) is "metadata" or "data"
            ? Path.GetDirectoryName(Path.GetDirectoryName(damage.Path))!
            : Path.GetFileName(damage.Path) == LogFilesCheckpoint ? Path.GetDirectoryName(damage.Path)! : damage.Path;

    private const string LogFilesCheckpoint = Replication.LegacyLog.LogFiles.Checkpoint;

    private static Change DamageRandomFile(string folder, Random random)
    {
        var files = Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
            .Where(path => new FileInfo(path).Length > 0).Order(StringComparer.Ordinal).ToArray();
        var path = files[random.Next(files.Length)];
        var bytes = File.ReadAllBytes(path);

        // Pages are mostly empty, so aim half of the damage at the written part.
        var end = random.Next(2) == 0 ? bytes.Length : Math.Max(1, bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1);
        var place = random.Next(end);
        switch (random.Next(4))
        {
            case 0:
                File.WriteAllBytes(path, bytes[..place]);
                return new Change(path, $"cut off at {place} of {bytes.Length}");
            case 1:
                var length = Math.Min(random.Next(1, 512), bytes.Length - place);
                bytes.AsSpan(place, length).Clear();
                File.WriteAllBytes(path, bytes);
                return new Change(path, $"{length} bytes from {place} zeroed");
            default:
                var bit = random.Next(8);
                bytes[place] ^= (byte)(1 << bit);
                File.WriteAllBytes(path, bytes);
                return new Change(path, $"bit {bit} of byte {place} flipped");
        }
    }

    private static int ReadIntVariable(string variable, int defaultValue) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), CultureInfo.InvariantCulture, out var number) ? number : defaultValue;

    private static void Copy(string from, string to)
    {
        foreach (var path in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            var target = Path.Combine(to, Path.GetRelativePath(from, path));
            _ = Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(path, target);
        }
    }

    private sealed record Change(string Path, string What)
    {
        public override string ToString() => $"{Path}: {What}";
    }
}
