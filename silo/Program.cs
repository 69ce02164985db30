using OrleansStore.Cli.Processes;
using OrleansStore.Silo.Hosting;
using OrleansStore.Silo.Settings;

// The server keeps serving and stops normally if its log cannot be written.
Console.SetError(MessageWriter.ForStandardError());
if (SettingsEncoding.FindError(ProcessText.ReadArguments(args), ProcessText.FindInvalidVariables()) is { } error)
{
    Console.Error.WriteLine(error);
    return (int)ExitCode.BadSettings;
}

var reading = SettingsReader.Read(args, Environment.GetEnvironmentVariables(), Path.Combine(AppContext.BaseDirectory, "appsettings.json"));
if (reading.Information is { } information)
{
    return (int)Print(information);
}

foreach (var warning in reading.Warnings)
{
    Console.Error.WriteLine($"Warning: {warning}");
}

if (reading.Settings is not { } settings)
{
    Console.Error.WriteLine(reading.Complaint);
    return (int)(reading.LacksFile ? ExitCode.Failed : ExitCode.BadSettings);
}

if (reading.Report is { } report)
{
    if (await CredentialCheck.FindFailureAsync(settings, TimeProvider.System) is not { } failure)
    {
        return (int)Print(report);
    }

    Console.Error.WriteLine(failure.Message);
    return (int)failure.Code;
}

BatchScheduling.Request();
return (int)await SiloProcess.RunAsync(settings, MessageWriter.ForStandardOutput(), Console.Error);

// The text is the result of the program, so losing it is a failure.
static ExitCode Print(string text)
{
    try
    {
        var output = StandardDescriptors.IsInherited(StandardDescriptors.Output) ? Console.Out : throw new IOException("Standard output is closed.");
        output.WriteLine(text);
        return ExitCode.Stopped;
    }
    catch (Exception e) when (e is IOException or UnauthorizedAccessException)
    {
        Console.Error.WriteLine($"Cannot write to standard output: {e.Message}");
        return ExitCode.Failed;
    }
}
