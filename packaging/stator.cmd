@echo off
rem The stator command on Windows: bin\stator start, bin\stator --help.
rem Needs Java 25 or later: STATOR_JAVA_HOME, JAVA_HOME or the java on the PATH, in this order.
setlocal
set "HERE=%~dp0.."
set "JAVA=java"
if defined JAVA_HOME set "JAVA=%JAVA_HOME%\bin\java"
if defined STATOR_JAVA_HOME set "JAVA=%STATOR_JAVA_HOME%\bin\java"
if defined STATOR_JAVA_HOME if not exist "%JAVA%.exe" (echo stator: STATOR_JAVA_HOME holds no Java. 1>&2 & exit /b 2)
set "MODULE=server"
set "SUBCOMMAND=%~1"
if "%~1"=="help" set "SUBCOMMAND=%~2"
for %%s in (bench canary fuzz poweroff-test gameday admin support-bundle import export tail bare-server disk-floor profile-report) do if "%SUBCOMMAND%"=="%%s" set "MODULE=tools"
if "%MODULE%"=="tools" if not defined STATOR_JAVA_OPTS set "STATOR_JAVA_OPTS=-XX:+UseSerialGC"
if not defined STATOR_JAVA_OPTS set "STATOR_JAVA_OPTS=-XX:+UseG1GC -XX:MaxTenuringThreshold=1 -XX:G1PeriodicGCInterval=300000 -XX:+ExplicitGCInvokesConcurrent -XX:MaxInlineLevel=9"
rem The heap of a server on disk, as lib/programs sizes it by default. An -Xmx of STATOR_JAVA_OPTS wins.
set "HEAP="
if "%SUBCOMMAND%"=="node" set "HEAP=-XX:MaxRAMPercentage=20"
if "%SUBCOMMAND%"=="start" set "HEAP=-XX:MaxRAMPercentage=20 -XX:ErgoHeapSizeLimit=819m"
for %%a in (%*) do if "%%~a"=="--in-memory" set "HEAP="
"%JAVA%" %HEAP% %STATOR_JAVA_OPTS% -XX:+ExitOnOutOfMemoryError --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Dio.netty.leakDetection.samplingInterval=8192 "-Djava.library.path=%HERE%\lib\native" -jar "%HERE%\stator-%MODULE%.jar" %*
exit /b %ERRORLEVEL%
