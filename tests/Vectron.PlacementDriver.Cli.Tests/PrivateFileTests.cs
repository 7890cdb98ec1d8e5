using Vectron.PlacementDriver.Cli.Commands;

namespace Vectron.PlacementDriver.Cli.Tests;

public sealed class PrivateFileTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vectron-pd-file-");

    private string FilePath => Path.Combine(folder.FullName, "saved");

    public void Dispose() => folder.Delete(recursive: true);

    [SkippableFact]
    public void EveryWrite_WaitsForTheDisk()
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "reads the file's flags from /proc");
        const int DataSyncFlag = 0x1000;
        using var file = new PrivateFile(FilePath);

        using var stream = file.Create();

        var octalFlags = File.ReadLines($"/proc/self/fdinfo/{stream.SafeFileHandle.DangerousGetHandle()}")
            .Single(line => line.StartsWith("flags:", StringComparison.Ordinal))
            .Split('\t')[1];
        (Convert.ToInt32(octalFlags, fromBase: 8) & DataSyncFlag).Should().Be(DataSyncFlag);
    }

    [Fact]
    public void Complete_LeavesOnlyTheFinalName()
    {
        using var file = new PrivateFile(FilePath);
        file.Create().Dispose();
        File.Exists(FilePath).Should().BeFalse();

        file.Complete();

        Directory.GetFiles(folder.FullName).Should().Equal(FilePath);
    }

    [Fact]
    public void Complete_KeepsAFileThatHasAppearedMeanwhile()
    {
        using var file = new PrivateFile(FilePath);
        file.Create().Dispose();
        File.WriteAllText(FilePath, "another program's");

        file.Invoking(unfinished => unfinished.Complete()).Should().Throw<IOException>();

        File.ReadAllText(FilePath).Should().Be("another program's");
    }
}
