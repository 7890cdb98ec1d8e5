namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>A wrong command line, or a program that is no worker, gets one message and the exit code 2.</summary>
public sealed class RefusalTests : IDisposable
{
    private readonly Sandbox sandbox = new();

    [LinuxTheory(Sandbox.Reason)]
    [InlineData("name the worker's program*")]
    [InlineData("the PROGRAM name is empty*", "")]
    [InlineData(
        "'0' is neither an option nor a change that can be checked: 1 to 16, 18, 20, or 21;*", "worker", "0")]
    [InlineData("'17' is neither*", "worker", "1", "17")]
    [InlineData("'--json' is neither*", "worker", "--json")]
    [InlineData("*'yaml'*'json'*", "worker", "--output", "yaml")]
    [InlineData("@missing does not exist", "@missing")]
    [InlineData("tmp is a folder*", "tmp")]
    [InlineData("/dev/null is empty, or not a regular file", "/dev/null")]
    public async Task WrongArguments_AreRefused(string message, params string[] arguments) =>
        AssertRefusal(await sandbox.RunAsync(arguments), message);

    [LinuxTheory(Sandbox.Reason)]
    [InlineData("--help", "*vectron-worker-check <PROGRAM> [<CHANGE>...]*")]
    [InlineData("--version", "4.*")]
    public async Task HelpAndVersion_NeedNoProgram(string option, string output)
    {
        var run = await sandbox.RunAsync(option);

        run.Output.Should().Match(output);
        run.ExitCode.Should().Be(0);
    }

    [LinuxFact(Sandbox.Reason)]
    public async Task ProgramForAnotherProcessor_IsRefused()
    {
        const byte RiscV = 243;
        var program = await File.ReadAllBytesAsync("/bin/sh");
        program[18] = RiscV;
        sandbox.WriteProgram(program);

        AssertRefusal(await sandbox.CheckAsync(), "worker is built for another processor*");
    }

    [LinuxFact(Sandbox.Reason)]
    public async Task ProgramForAnotherSystem_IsRefused()
    {
        sandbox.WriteProgram("MZ");

        AssertRefusal(await sandbox.CheckAsync(), "worker is not a program for Linux");
    }

    [LinuxFact(Sandbox.Reason)]
    public async Task ScriptWithWindowsLineEndings_IsRefused()
    {
        sandbox.WriteProgram("#!/bin/sh\r\nexec worker\r\n");

        AssertRefusal(await sandbox.CheckAsync(), "worker has Windows line endings*");
    }

    [LinuxFact(Sandbox.Reason)]
    public async Task FileThatIsNotExecutable_IsRefused()
    {
        await File.WriteAllTextAsync(sandbox.Worker, "#!/bin/sh\n");

        AssertRefusal(await sandbox.CheckAsync(), "worker is not executable*");
    }

    [LinuxFact(Sandbox.Reason)]
    public async Task BrokenLink_IsRefused()
    {
        File.CreateSymbolicLink(sandbox.Worker, "missing");

        AssertRefusal(await sandbox.CheckAsync(), "worker does not exist");
    }

    [LinuxFact(Sandbox.Reason)]
    public async Task RelativeLink_InALinkedFolder_IsFollowed()
    {
        sandbox.WriteScript("exit 9");
        var folder = Directory.CreateDirectory(Path.Combine(sandbox.Folder, "build", "bin")).FullName;
        File.CreateSymbolicLink(Path.Combine(folder, "worker"), "../../worker");
        Directory.CreateSymbolicLink(Path.Combine(sandbox.Folder, "bin"), folder);

        AssertRefusal(await sandbox.RunAsync("bin/worker"), "*bin/worker exited with 9 *");
    }

    [LinuxTheory(Sandbox.Reason)]
    [InlineData("exit 0", "*worker exited with 0 instead of running as a worker")]
    [InlineData(@"printf 'no \033[2Jflag\n' >&2; exit 2", @"*worker exited with 2 instead of *: no \u001b[2Jflag")]
    public async Task ProgramThatExits_IsStartedOnce(string commands, string message)
    {
        sandbox.WriteScript(commands);

        AssertRefusal(await sandbox.CheckAsync(), message);
        sandbox.Starts.Should().ContainSingle();
        sandbox.AssertNothingIsLeft();
    }

    [LinuxFact(Sandbox.Reason)]
    public async Task ProgramThatExits_AfterSeveralLines_KeepsItsLog()
    {
        sandbox.WriteScript("echo first; echo last; exit 1");

        var run = await sandbox.CheckAsync();

        var logs = Directory.GetDirectories(sandbox.Temp).Single();
        AssertRefusal(run, $"*: last (the logs are in {logs})");
        File.ReadAllLines(Path.Combine(logs, "trial-worker-1.log")).Should().Equal("first", "last");
    }

    [LinuxFact(Sandbox.Reason)]
    [Trait("Category", "Long")]
    public async Task ProgramThatNeverRegisters_IsStartedOnceAndKilled()
    {
        sandbox.WriteScript("exec tail -f /dev/null");

        AssertRefusal(await sandbox.CheckAsync(), "*worker did not register as a worker within 15 s");
        sandbox.Starts.Should().ContainSingle();
        sandbox.AssertNothingIsLeft();
    }

    [LinuxFact(Sandbox.Reason)]
    [Trait("Category", "Long")]
    public async Task WrapperWithoutExec_IsRefused()
    {
        sandbox.WriteStandIn(before: """[ -n "$WRAPPED" ] || { WRAPPED=1 "$0" "$@"; exit; }""");

        AssertRefusal(await sandbox.CheckAsync(), "*a wrapper must use exec");
    }

    public void Dispose() => sandbox.Dispose();

    private static void AssertRefusal(CheckOutput run, string message)
    {
        run.Error.TrimEnd().Split('\n').Should().ContainSingle()
            .Which.Should().Match($"vectron-worker-check: {message}");
        run.Output.Should().BeEmpty();
        run.ExitCode.Should().Be(2);
    }
}
